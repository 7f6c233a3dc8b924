import { describe, expect, it } from 'vitest'
import { isExempt } from '../../../../src/shared/task/request/allowed-hosts.ts'

describe('isExempt', () => {
  it.each<[string, string, number, boolean]>([
    ['*', 'a.example', 80, true],
    ['a.example', 'a.example', 80, true],
    ['a.example', 'A.Example.', 80, true],
    ['a.example', 'b.a.example', 80, true],
    ['.a.example', 'b.a.example', 80, true],
    ['*.a.example', 'b.a.example', 80, true],
    ['a.example', 'ba.example', 80, false],
    ['a.example:8080', 'a.example', 8080, true],
    ['a.example:8080', 'a.example', 80, false],
    ['127.0.0.1', '127.0.0.1', 80, true],
    ['10.0.0.0/8', '10.1.2.3', 80, true],
    ['10.0.0.0/8', '11.1.2.3', 80, false],
    ['10.0.0.0/8', 'a.example', 80, false],
    ['::1', '::1', 80, true],
    ['[::1]:81', '::1', 81, true],
    ['[::1]:81', '::1', 80, false],
    ['fd00::/8', 'fd12::1', 80, true],
    ['fd00::/8', 'fe80::1', 80, false],
    ['', 'a.example', 80, false],
  ])('for the entry %j and the host %s:%i returns %s', (entry, host, port, exempt) => {
    expect(isExempt([entry], host, port)).toBe(exempt)
  })
})
