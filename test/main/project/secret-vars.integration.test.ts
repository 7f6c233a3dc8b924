import { expect, test } from 'vitest'
import { serve } from '../../support/answering-server.ts'
import { openProject } from '../../support/project-folder.ts'

const load = { connections: 1, requests: 1 }

test('passwords that code reads stay out of the file too, and code finds them where they were', async () => {
  const [{ api, save, notices }, target] = [await openProject(), await serve()]
  const before = `pm.request.addQueryParams('c=' + pm.collectionVariables.get('pwd') + pm.variables.get('password'))`
  const steps = [{ request: { url: `${target.url}?t={{vars.password}}` }, before }]
  const sentBy = async ({ id, file }, scenario) => {
    expect(file.text).not.toContain('hunter')
    await api['task.tryOnce']({ id, spec: (await api['task.get']({ id })).spec, scenario })
    return target.seen.at(-1).path
  }
  const vars = { pwd: 'hunter1', password: 'hunter2' }
  const created = await api['task.create']({ spec: { load, steps, vars } })
  expect(await sentBy(created)).toBe('/?t=hunter2&c=hunter1hunter2')
  const edited = await save(created, { vars: { pwd: 'hunter3' } })
  expect(await sentBy(edited)).toBe('/?t=hunter2&c=hunter3hunter2')
  const scenarios = { a: { load, steps }, b: { load, steps, vars: { pwd: 'hunter4' } } }
  const text = JSON.stringify({ vars, scenarios })
  const typed = await api['project.saveText']({ id: edited.id, version: edited.file.version, text })
  expect([await sentBy(typed, 'a'), await sentBy(typed, 'b'), notices]).toEqual([
    '/?t=hunter2&c=hunter1hunter2',
    '/?t=hunter2&c=hunter4hunter2',
    [],
  ])
})
