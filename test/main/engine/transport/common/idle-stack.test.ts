import * as fc from 'fast-check'
import { describe, it, expect } from 'vitest'
import { IdleStack } from '../../../../../src/main/engine/transport/common/connection-pool.ts'

class Item {
  above: Item | null = null
  below: Item | null = null
}

describe('IdleStack', () => {
  it('returns the last item first, also after items were removed from the middle', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.constantFrom('push', 'pop', 'remove'), fc.nat(20))), (steps) => {
        const stack = new IdleStack<Item>()
        const plain: Item[] = []
        for (const [step, at] of steps) {
          if (step === 'push') {
            const item = new Item()
            stack.push(item)
            plain.push(item)
          } else if (step === 'pop') {
            expect(stack.pop()).toBe(plain.pop() ?? null)
          } else {
            const [item] = plain.splice(at, 1)
            if (item !== undefined) stack.remove(item)
          }
          expect(stack.size).toBe(plain.length)
        }
        while (plain.length > 0) expect(stack.pop()).toBe(plain.pop())
        expect(stack.pop()).toBeNull()
      }),
    )
  })

  it('ignores the removal of an item that it does not contain', () => {
    const stack = new IdleStack<Item>()
    const item = new Item()
    stack.push(item)
    stack.remove(new Item())
    expect(stack.pop()).toBe(item)
    stack.remove(item)
    expect(stack.size).toBe(0)
  })
})
