import { expect, test } from 'vitest'
import { givenFiles } from '../../../src/renderer/src/composables/given-files.ts'

test('a browser sends the files of collections and those that they name, and only the names of others', async () => {
  const texts = {
    'api/a.bru': "file: @file(data/my photo.png)\nrequire('./sign')",
    'api/.env': 'A=1',
    'api/sign.js': "require('./keys.json')",
    'api/keys.json': '{}',
    'api/data/my photo.png': 'x',
    'src/server.js': 'x',
    'README.md': 'server.js',
  }
  const files = Object.entries(texts).map(([path, text]) => ({ path, open: async () => new File([text], path) }))
  const given = await givenFiles(files, new AbortController().signal)
  expect(given.filter(({ base64 }) => base64 === undefined)).toEqual([{ path: 'src/server.js' }, { path: 'README.md' }])
})
