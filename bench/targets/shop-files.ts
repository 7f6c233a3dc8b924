import { products } from './products.ts'
import { shopPage } from './shop-page.ts'

export const ITEMS = 150
/** nginx fills in 32 new characters for each response, so that no tool can reuse its work on an earlier one. */
const REQUEST_ID = '<!--# echo var="request_id" -->'

/** The templates of the realistic responses, by file name. They are the same in every run. */
export function shopFiles(): Record<string, string> {
  return {
    items: `{"id":"${REQUEST_ID}","items":${JSON.stringify(products(ITEMS))}}`,
    page: shopPage(REQUEST_ID),
    '1m': REQUEST_ID + 'x'.repeat(2 ** 20),
  }
}
