import { createHash } from 'node:crypto'
import { gzipSync } from 'node:zlib'

export const ITEMS = 150
/** nginx fills in 32 new characters each time. With a constant page, a tool could reuse the one that it parsed last. */
const CSRF_TOKEN = '<!--# echo var="request_id" -->'

/** The responses of the realistic workloads, by file name. They are the same in every run. */
export function shopFiles(): Record<string, string | Buffer> {
  const items = Array.from({ length: ITEMS }, (_, i) => ({
    id: i + 1,
    sku: createHash('sha256').update(String(i)).digest('hex').slice(0, 16),
    name: `Product ${i + 1}`,
    description: `Model ${i * 37} is made of recycled material and ships within ${(i % 5) + 1} days.`,
    price: ((i * 7919) % 10_000) / 100,
    tags: [`group-${i % 7}`, `brand-${i % 13}`],
    stock: { count: (i * 31) % 200, available: i % 9 !== 0 },
  }))
  const cards = items.map(
    ({ id, name, description }) => `<li class="card"><a href="/items/${id}">${name}</a><p>${description}</p></li>`,
  )
  const form = `<form method="post"><input type="hidden" name="csrf" value="${CSRF_TOKEN}"></form>`
  return {
    items: gzipSync(JSON.stringify({ items })),
    page: `<!doctype html><html><head><title>Shop</title></head><body><ul>${cards.join('\n')}</ul>${form}</body></html>`,
    changing: CSRF_TOKEN + 'x'.repeat(2 ** 20),
    '1m': 'x'.repeat(2 ** 20),
  }
}
