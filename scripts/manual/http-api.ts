import { readdirSync, readFileSync } from 'node:fs'
import ts from 'typescript'
import { z } from 'zod'
import { inputSchemas } from '../../src/main/api/contract-schema.ts'
import { EVENT_NAMES } from '../../src/main/api/event-names.ts'
import { code, described, table } from './markdown.ts'
import type { Schema } from './task-fields.ts'

/** The operations with the fields of their schemas, and the events. The descriptions are the comments of the contract. */
export function httpApiPage(): string[] {
  const comments = contractComments()
  const groups = Map.groupBy(Object.entries(inputSchemas), ([name]) => name.split('.')[0]!)
  return [
    '# HTTP API',
    'Each operation is `POST /api/NAME` with a JSON object and the [token](command-line.md#http-api). ' +
      'Fields with `?` are optional, and `spec` has the [fields of a task](task-fields.md). `/api/openapi.json` has their types.',
    ...[...groups].flatMap(([group, operations]) => [
      `## ${group}`,
      table(
        ['operation', 'fields', 'does'],
        operations.map(([name, input]) => [code(name), fieldsOf(input()), described(name, comments.get(name))]),
      ),
    ]),
    '## Events',
    table(
      ['event of `/api/events`', 'meaning'],
      EVENT_NAMES.map((name) => [code(name), described(name, comments.get(name))]),
    ),
  ]
}

function fieldsOf(input: z.ZodType): string {
  const { properties = {}, required = [] } = z.toJSONSchema(input, { io: 'input' }) as Schema
  return Object.keys(properties)
    .map((name) => code(required.includes(name) || (name === 'spec' && !('text' in properties)) ? name : `${name}?`))
    .join(', ')
}

function contractComments(): Map<string, string> {
  const folder = new URL('../../src/shared/contract/', import.meta.url)
  const members = readdirSync(folder)
    .flatMap(
      (name) =>
        ts.createSourceFile(name, readFileSync(new URL(name, folder), 'utf8'), ts.ScriptTarget.Latest, true).statements,
    )
    .filter(ts.isInterfaceDeclaration)
    .flatMap(({ name, members }) => (/Api$|^Events$/.test(name.text) ? members : []))
  return new Map(
    members.map((member) => [
      member.name!.getText().replaceAll("'", ''),
      (ts.getTextOfJSDocComment(ts.getJSDocCommentsAndTags(member)[0]?.comment) ?? '').replace(/\s+/g, ' '),
    ]),
  )
}
