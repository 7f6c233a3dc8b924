import { readFileSync } from 'node:fs'
import type { Command } from 'commander'
import { describe, expect, test } from 'vitest'
import { EXIT } from '../../src/main/cli/output/exit-codes.ts'
import { buildProgram } from '../../src/main/cli/program.ts'
import { CLUSTER_KEYS, givenValue } from '../../src/main/config/sources.ts'
import * as library from '../../src/main/kit.ts'
import { openApi } from '../../src/main/api/contract-schema.ts'
import { EVENT_NAMES } from '../../src/main/api/event-names.ts'
import { taskFileSchema } from '../../src/shared/task/schema/task-file-schema.ts'
import { samplesOf } from './samples.ts'

/** The names that the user docs of the last release show. Programs that follow those docs must keep working. */
interface Surface {
  flags: Record<string, string[]>
  environment: string[]
  exitCodes: Record<string, number>
  http: Record<string, Fields>
  taskFields: string[]
  events: string[]
  library: string[]
  libraryTypes: string[]
}

interface Fields {
  properties: string[]
  required: string[]
}

describe('what the docs of 0.5.0 show', () => {
  const released = samplesOf('3575751').sampleJson<Surface>('surface.json')
  const commands = new Map(commandsIn(buildProgram({} as Parameters<typeof buildProgram>[0], () => undefined)))

  test.each(Object.entries(released.flags))('stampede %s still has its flags', (name, flags) => {
    const command = commands.get(name)!
    const options = [...command.options, ...command.createHelp().visibleOptions(command)]
    expect(options.flatMap(({ short, long }) => [short, long])).toEqual(expect.arrayContaining(flags))
  })

  test('all environment variables are still read', () => {
    const ofFlags = [...commands.values()].flatMap(({ options }) => options.map(({ envVar }) => envVar))
    const ofCluster = (name: string): boolean =>
      CLUSTER_KEYS.some((key) => givenValue(key, { flags: {}, env: { [name]: 'x' }, file: {} }) !== null)
    expect(released.environment.filter((name) => !ofFlags.includes(name) && !ofCluster(name))).toEqual([])
  })

  test('exit codes are unchanged', () => {
    expect(EXIT).toMatchObject(released.exitCodes)
  })

  describe('HTTP', () => {
    const { paths } = openApi() as {
      paths: Record<
        string,
        {
          post: {
            requestBody: { content: { 'application/json': { schema: Partial<Fields> & { properties?: object } } } }
          }
        }
      >
    }

    test.each(Object.entries(released.http))(
      '%s still accepts its fields, and requires no new ones',
      (path, { properties, required }) => {
        const schema = paths[path]?.post.requestBody.content['application/json'].schema
        expect(Object.keys(schema?.properties ?? {})).toEqual(expect.arrayContaining(properties))
        expect(required).toEqual(expect.arrayContaining(schema?.required ?? []))
      },
    )

    test('all events still exist', () => {
      expect(EVENT_NAMES).toEqual(expect.arrayContaining(released.events))
    })
  })

  test('task files may still contain all fields', () => {
    const fields = fieldsIn(taskFileSchema())
    expect(released.taskFields.filter((field) => !fields.has(field))).toEqual([])
  })

  test('the library still exports its functions, classes and types', () => {
    expect(Object.keys(library)).toEqual(expect.arrayContaining(released.library))
    const source = readFileSync(new URL('../../src/main/kit.ts', import.meta.url), 'utf8')
    const types = [...source.matchAll(/^export (?:type )?\{([^}]*)\}|^export interface (\w+)/gm)].flatMap(
      ([, list = '', name]) => name ?? list.split(',').map((one) => one.replace('type ', '').trim()),
    )
    expect(types).toEqual(expect.arrayContaining(released.libraryTypes))
  })
})

function commandsIn(command: Command, path: string[] = []): [string, Command][] {
  return [
    [path.join(' ') || '.', command],
    ...command.commands.flatMap((one) => commandsIn(one, [...path, one.name()])),
  ]
}

/** Returns the paths of all fields in a schema, e.g. `request.headers` or `steps.request.url`. */
function fieldsIn(schema: unknown, path = '', found = new Set<string>()): Set<string> {
  if (Array.isArray(schema)) for (const part of schema) fieldsIn(part, path, found)
  else if (typeof schema === 'object' && schema !== null) {
    for (const [key, part] of Object.entries(schema)) {
      if (key === 'properties')
        for (const [name, field] of Object.entries(part as object))
          fieldsIn(field, path === '' ? name : `${path}.${name}`, found.add(path === '' ? name : `${path}.${name}`))
      else if (['items', 'anyOf', 'oneOf', 'allOf', 'additionalProperties'].includes(key)) fieldsIn(part, path, found)
    }
  }
  return found
}
