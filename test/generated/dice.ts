import { hash } from 'node:crypto'
import { randomOf } from '../main/node/virtual-time.ts'

export interface Dice {
  chance: (probability: number) => boolean
  pick: <const T>(choices: readonly T[]) => T
}

/** Random decisions that depend only on the key. */
export function diceOf(key: string): Dice {
  const random = randomOf(hash('sha256', key, 'buffer').readInt32BE())
  return {
    chance: (probability) => random() < probability,
    pick: (choices) => choices[Math.floor(random() * choices.length)]!,
  }
}
