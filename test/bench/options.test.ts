import { describe, expect, test } from 'vitest'
import { GROUPS, parseOptions, roundCount, shownCommand } from '../../bench/options.ts'

describe('parseOptions', () => {
  test('without arguments, measures the groups of the README', () => {
    expect(parseOptions([]).groups).toEqual(['k6', 'pace', 'stall', 'code'])
    expect([parseOptions([]).cases, parseOptions(['code']).cases]).toEqual([['signed', 'shop'], null])
    expect(parseOptions(['all']).groups).toEqual([...GROUPS])
  })

  test('keeps the order of the groups', () => {
    expect(parseOptions(['pace', 'cpu']).groups).toEqual(['cpu', 'pace'])
  })

  test('the group release needs another checkout', () => {
    expect(parseOptions(['release', '--against', '../old']).against).toBe('../old')
    expect(() => parseOptions(['release'])).toThrow('needs --against')
  })

  test('--workloads selects parts of the group k6', () => {
    expect(parseOptions(['k6', '--workloads', 'large,http2']).workloads).toEqual(['large', 'http2'])
    expect(() => parseOptions(['k6', '--workloads', 'huge'])).toThrow('no workload "huge"')
  })

  test('--electron leaves out the groups that run sources', () => {
    const options = parseOptions(['all', '--electron'])
    expect(options.groups).toEqual(expect.arrayContaining(['k6', 'cpu']))
    expect(options.groups).not.toContain('lanes')
    expect(() => parseOptions(['k6', 'lanes', '--electron'])).toThrow('"lanes" cannot run with --electron')
  })

  test('--rounds replaces the number of rounds of a group', () => {
    const counts = [[], ['--quick'], ['--rounds', '15']].map((argv) => roundCount(parseOptions(argv), 5))
    expect(counts).toEqual([5, 1, 15])
    expect(() => parseOptions(['--rounds', '0'])).toThrow('whole number above 0')
  })

  test('refuses unknown groups and flags by name', () => {
    expect(() => parseOptions(['cpus'])).toThrow('no group "cpus"')
    expect(() => parseOptions(['--fast'])).toThrow('--fast')
  })
})

test.each([
  [[], 'npm run bench'],
  [['cpu', '--against', '/home/ada/builds/00ce4e2/'], 'npm run bench -- cpu --against ../00ce4e2'],
  [['--against=/old', '--out', 'a/b.md'], 'npm run bench -- --against=../old --out a/b.md'],
])('the page shows the arguments %j without absolute paths', (argv, command) => {
  expect(shownCommand(argv)).toBe(command)
})
