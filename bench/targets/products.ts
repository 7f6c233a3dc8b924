import { createHash } from 'node:crypto'

export interface Product {
  id: number
  sku: string
  name: string
  description: string
  price: number
  tags: string[]
  stock: { count: number; available: boolean }
}

/** 64 hexadecimal digits that look random, but are the same in every run. */
export function digitsOf(seed: string | number): string {
  return createHash('sha256').update(String(seed)).digest('hex')
}

/** The first products of the shop. */
export function products(count: number): Product[] {
  return Array.from({ length: count }, (_, i) => ({
    id: i + 1,
    sku: digitsOf(i).slice(0, 16),
    name: `Product ${i + 1}`,
    description: `Model ${i * 37} is made of recycled material and ships within ${(i % 5) + 1} days.`,
    price: ((i * 7919) % 10_000) / 100,
    tags: [`group-${i % 7}`, `brand-${i % 13}`],
    stock: { count: (i * 31) % 200, available: i % 9 !== 0 },
  }))
}
