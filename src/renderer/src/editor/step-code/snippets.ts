import type { ScriptField } from '../code/code-form.ts'

const NEEDS_KEY = `if (!pm.variables.get('key')) throw new Error('The variable key has no value. Add it under Variables.')`

/** Examples that the user can insert, each with the scripts in which it is of use. */
export const SNIPPETS = {
  set: {
    fields: ['before'],
    text: `// The request can use it as {{step.due}}.
pm.variables.set('due', new Date(Date.now() + 24 * 60 * 60 * 1000).toISOString())`,
  },
  value: { fields: ['after'], text: `pm.environment.set('id', pm.response.json().id)` },
  test: {
    fields: ['after'],
    text: `pm.test('has an id', () => {
  pm.response.to.have.status(200)
  pm.expect(pm.response.json()).to.have.property('id')
})`,
  },
  sign: {
    fields: ['before'],
    text: `${NEEDS_KEY}
const hmac = require('crypto').createHmac('sha256', String(pm.variables.get('key')))
hmac.update(pm.request.method + '|' + pm.request.url.getPathWithQuery() + '|')
hmac.update(pm.request.body?.bytes() ?? '')
pm.request.headers.upsert({ key: 'X-Signature', value: hmac.digest('base64') })`,
  },
  token: {
    fields: ['shared', 'before'],
    text: `if (!pm.environment.get('token')) {
  ${NEEDS_KEY}
  const response = await pm.sendRequest({
    url: 'ORIGIN/token',
    method: 'POST',
    header: { 'Content-Type': 'application/json' },
    body: { mode: 'raw', raw: JSON.stringify({ key: pm.variables.get('key') }) },
  })
  pm.environment.set('token', response.json().token)
}`,
  },
  function: {
    fields: ['shared'],
    text: `function sign(text) {
  ${NEEDS_KEY}
  return CryptoJS.HmacSHA256(text, pm.variables.get('key')).toString(CryptoJS.enc.Base64)
}`,
  },
  wait: { fields: ['before', 'after'], text: `await new Promise((resolve) => setTimeout(resolve, 1000))` },
  skip: { fields: ['before'], text: `if (!pm.environment.get('id')) pm.execution.skipRequest()` },
} satisfies Record<string, { fields: ScriptField[]; text: string }>

export type SnippetName = keyof typeof SNIPPETS

/** @param url of a step. A snippet that sends a request sends it to the same server. */
export function snippetsFor(field: string, url: string): { name: SnippetName; text: string }[] {
  const origin = /^https?:\/\/[\w.:[\]-]+(?=[/?#]|$)/i.exec(url)?.[0] ?? 'http://localhost'
  return (Object.keys(SNIPPETS) as SnippetName[])
    .filter((name) => SNIPPETS[name].fields.some((one) => one === field))
    .map((name) => ({ name, text: SNIPPETS[name].text.replace('ORIGIN', origin) }))
}
