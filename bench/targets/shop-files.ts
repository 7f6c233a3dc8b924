import { gzipSync } from 'node:zlib'
import { products } from './products.ts'
import { shopPage } from './shop-page.ts'

export const ITEMS = 150
/** The lengths of two lists of short entries. */
export const ARTICLES = { page: 20, catalogue: 1000 }
/** nginx fills in 32 new characters for each response, so that no tool can reuse its work on an earlier one. */
const REQUEST_ID = '<!--# echo var="request_id" -->'

/** The templates of the realistic responses, by file name. They are the same in every run. */
export function shopFiles(): Record<string, string | Buffer> {
  return {
    items: `{"id":"${REQUEST_ID}","items":${JSON.stringify(products(ITEMS))}}`,
    catalogue: gzipSync(`{"items":${articles(ARTICLES.catalogue)}}`),
    page: shopPage(REQUEST_ID),
    '1m': REQUEST_ID + 'x'.repeat(2 ** 20),
  }
}

/** As JSON. */
export function articles(count: number): string {
  return JSON.stringify(
    Array.from({ length: count }, (_, id) => ({ id, name: `Article ${id}`, price: id + 1.5, tags: ['a', 'b'] })),
  )
}
