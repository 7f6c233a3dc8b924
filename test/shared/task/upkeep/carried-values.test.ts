import { describe, expect, it } from 'vitest'
import { MASK } from '../../../../src/shared/task/masking.ts'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { carryValues, surroundingsOf, withCarried } from '../../../../src/shared/task/upkeep/carried-values.ts'

const step = (url: string, more = {}) => ({ name: 'a', request: { method: 'GET', url, headers: {} }, ...more })
const table = (content: string) => ({ csv: 'users.csv', mode: 'sequential' as const, columns: ['name'], content })
const FROM = {
  vars: { q: 'lamp', unused: 'x', stem: 'title' },
  env: { KEY: 'k1' },
  draw: { n: '{{digits 4}}', other: '{{uuid}}', title: '{{vars.stem}}{{draw.n}}' },
  data: { users: table('name\nann\n') },
}

describe('steps that go to another place', () => {
  it('bring what they use, also through drawn values, and nothing else', () => {
    const steps = [
      step('http://h/{{raw vars.q}}?u={{base64 users.name "vars.unused" env.KEY}}', {
        checks: ['body contains "{{draw.title}}"'],
      }),
    ]
    const { parts, added } = carryValues({ steps }, FROM, {})
    expect(parts).toEqual({ steps })
    expect(added).toEqual({
      ...FROM,
      vars: { q: 'lamp', stem: 'title' },
      draw: { n: FROM.draw.n, title: FROM.draw.title },
    })
    expect(Object.keys(added.draw!)).toEqual(['n', 'title'])
  })

  it('get other names for values whose names mean something else there, and find these again', () => {
    const to = { vars: { q: 'lamp', stem: 'other' }, draw: FROM.draw, data: { users: table('name\nbob\n') } }
    const given = {
      steps: [step('http://h/{{vars.q}}/{{ draw.title }}', { checks: ['body contains "{{json users}}"'] })],
      flow: [{ if: 'users.name == "{{vars.stem}}"', do: [{ repeat: 2, nextRow: ['users'], do: ['a'] }] }],
    }
    const { parts, added, values } = carryValues(given, FROM, to)
    expect(parts).toEqual({
      steps: [step('http://h/{{vars.q}}/{{ draw.title_2 }}', { checks: ['body contains "{{json users_2}}"'] })],
      flow: [{ if: 'users_2.name == "{{vars.stem_2}}"', do: [{ repeat: 2, nextRow: ['users_2'], do: ['a'] }] }],
    })
    expect(added).toEqual({
      vars: { stem_2: 'title' },
      draw: { title_2: '{{vars.stem_2}}{{draw.n}}' },
      data: { users_2: FROM.data.users },
    })
    expect(values).toContainEqual({ group: 'data', name: 'users', outcome: 'renamed', as: 'users_2' })
    expect(carryValues(given, FROM, withCarried(to as never, added))).toEqual({ parts, added: {}, values: [] })
  })

  it('use the values of the new place if asked to, or if their own secret is hidden, and say so', () => {
    const steps = [step('http://h/{{users.name}}/{{env.KEY}}')]
    const to = { env: { KEY: MASK }, data: { users: table('name\nbob\n') } }
    const { parts, added, values } = carryValues({ steps }, { ...FROM, env: to.env }, to, (group) => group === 'data')
    expect([parts, added]).toEqual([{ steps }, {}])
    expect(values.map(({ name, outcome }) => `${name} ${outcome}`)).toEqual(['users kept', 'KEY kept'])
  })

  it('bring the code and the values that their scripts use', () => {
    const steps = [step('http://h/', { before: "sign(pm.variables.get('q'), pm.globals.get('g'))", groups: ['shop'] })]
    const code = {
      shared: 'function sign() {}',
      before: 'everywhere()',
      groups: { shop: { after: 'one()' }, rest: {} },
      variables: { globals: { g: '{{env.KEY}}', zz: 'no' } },
    }
    const to = { env: { KEY: 'k2' }, code: { groups: { shop: { after: 'two()' } } } }
    const { parts, added } = carryValues({ steps }, { ...FROM, code }, to)
    expect(parts.steps[0]).toMatchObject({ groups: ['shop 2'] })
    expect(added).toEqual({
      vars: { q: 'lamp' },
      env: { KEY_2: 'k1' },
      code: {
        shared: code.shared,
        groups: { shop: { after: 'two()' }, 'shop 2': { after: 'one()' } },
        variables: { globals: { g: '{{env.KEY_2}}' } },
      },
    })
  })

  it('give their values to their scenario if scenarios have their own', () => {
    const load = { rate: 1, duration: '1s' }
    const scenarios = {
      one: { load, vars: { q: 'desk' }, steps: [step('http://h/')] },
      two: { load, steps: [step('http://h/')] },
    }
    const { value: task } = parseTaskSpec({ scenarios }) as { value: never }
    const { added } = carryValues({ steps: [step('http://h/{{vars.q}}/{{env.KEY}}')] }, FROM, surroundingsOf(task, {}))
    expect(withCarried(task, added, 'two')).toMatchObject({
      env: { KEY: 'k1' },
      scenarios: { one: { vars: { q: 'desk' } }, two: { vars: { q: 'lamp' } } },
    })
  })
})
