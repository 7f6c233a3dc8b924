// Files in the dialects that httpyac reads too, as they are and as saved imports.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Case, Cases } from '../programs.ts'
import { sameAsHttpyac, type Comparison } from './compare.ts'

function fileCase(name: string, comparison: Comparison, others: Record<string, string> = {}): Case {
  const text = readFileSync(join(import.meta.dirname, 'files', `${name}.http`), 'utf8')
  return sameAsHttpyac({ 'main.http': text, ...others }, comparison)
}

const failing = (check: string): Case =>
  sameAsHttpyac({ 'main.http': `GET BASE/login\n\n${check}\n\n###\nGET BASE/next\n` }, { fails: true, isPlain: false })

export const cases: Cases = {
  'rest-client': fileCase('rest-client', { isPlain: true }, { '.env': 'SHOP_PASSWORD="s3 cret"\n' }),
  bodies: fileCase(
    'bodies',
    { isPlain: true },
    { 'order.json': '{\n  "sku": "a"\n}\n', 'data/note.xml': '<note to="{{user}}"/>\n', 'list.csv': 'a,b\n1,2\n' },
  ),
  jetbrains: fileCase(
    'jetbrains',
    { isPlain: false, environment: 'dev' },
    {
      'http-client.env.json': '{ "dev": { "v": "2", "host": "BASE", "key": "public" }, "prod": {} }',
      'http-client.private.env.json': '{ "dev": { "key": "private" } }',
      'scripts/items.js': 'client.global.set("sku", response.body.items[1].sku)',
    },
  ),
  httpyac: fileCase(
    'httpyac',
    { isPlain: false },
    { 'auth.http': '@user = ada\n###\n# @name login\nPOST BASE/login\n' },
  ),
  'httpyac-scripts': fileCase('httpyac-scripts', { isPlain: false }, { '.env': 'SIGNING_KEY=k1\n' }),
  // It is a list of vegeta targets too.
  'only-a-request': sameAsHttpyac({ 'main.http': 'GET BASE/items/:id\nX-Id: 1\n' }, { isPlain: true, isList: true }),
  'wrong-status': failing('?? status == 201'),
  'wrong-member': failing('?? body zip == 1234'),
  'wrong-test': failing('> {% client.test("id", () => client.assert(response.body.id === 2)) %}'),
}
