/** What the tools of collections do with headers by themselves. The import and the requests of scripts both follow it. */

export type CollectionTool = 'postman' | 'bruno' | 'insomnia' | 'http'

const ANY_TYPE = ['Accept', '*/*'] as const
const COMPRESSED = ['Accept-Encoding', 'gzip, deflate, br'] as const

/** Each is added unless the request has it. Bruno's `Accept` comes from its adapter, where a script can remove it. */
export const ADDED_HEADERS: Readonly<Record<CollectionTool, readonly (readonly [name: string, value: string])[]>> = {
  postman: [ANY_TYPE, ['Cache-Control', 'no-cache'], COMPRESSED],
  bruno: [COMPRESSED],
  insomnia: [ANY_TYPE, COMPRESSED],
  http: [ANY_TYPE, COMPRESSED],
}

export const FORM_TYPE = 'application/x-www-form-urlencoded'

/** Postman replaces any other type of a form, unless the request has switched its automatic Content-Type off. */
export function isFormType(type: string): boolean {
  return /^application\/x-www-form-urlencoded\b/.test(type)
}
