import type { InsomniaFile } from './tree.ts'

/**
 * Converts an Insomnia script to a Postman script. The functions are the same; only the global object has another name.
 */

export function postmanScript(written = ''): string {
  return written.replace(/\binsomnia\.baseEnvironment\b/g, 'pm.globals').replace(/\binsomnia\.(?=[a-z])/g, 'pm.')
}

const SENT = /(?:const|let|var)\s+(\w+)\s*=\s*await\s+insomnia\.send\(\s*\)\s*;?/

/** Converts an Insomnia unit test, which sends a request and checks the response, to a Postman test. */
export function postmanTest({ name, code }: InsomniaFile['tests'][number]): string {
  const [, response] = SENT.exec(code) ?? []
  if (response === undefined) return postmanScript(code)
  const checks = code
    .replace(SENT, '')
    .replace(new RegExp(`JSON\\.parse\\(\\s*${response}\\.data\\s*\\)`, 'g'), 'pm.response.json()')
    .replace(new RegExp(`\\b${response}\\.status\\b`, 'g'), 'pm.response.code')
    .replace(new RegExp(`\\b${response}\\.data\\b`, 'g'), 'pm.response.text()')
    .replace(/(?<![.\w])expect\(/g, 'pm.expect(')
  return `pm.test(${JSON.stringify(name)}, function () {\n${postmanScript(checks).trim()}\n});`
}
