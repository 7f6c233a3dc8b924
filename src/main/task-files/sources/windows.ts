/** Input that means something else on Windows. */

/** Variables that Windows sets itself, and whose names a task may well use for something else. */
const SYSTEM_VARIABLE =
  /^(?:(?:local)?appdata|(?:client|computer|session|user)name|home(?:drive|path)|logonserver|os|path|prompt|public|te?mp|user(?:domain|profile))$/i

/**
 * The value of `{{env.NAME}}`. Windows ignores the case of names, so `username` would be the login name and `path` the
 * search path. Such variables are found only by their exact names, as on other systems.
 */
export function environmentValue(name: string, env: NodeJS.ProcessEnv = process.env): string | undefined {
  return SYSTEM_VARIABLE.test(name) && !Object.keys(env).includes(name) ? undefined : env[name]
}

/** Warns if cmd has passed single quotes on as text. The argument is not repeated, because it may hold a secret. */
export function singleQuoteWarning(args: readonly string[], platform = process.platform): string | null {
  const index = platform === 'win32' ? args.findIndex((arg) => /^(?:--[\w-]+=)?'/.test(arg)) : -1
  if (index === -1) return null
  const flag = /^--[\w-]+(?==)/.exec(args[index]!) ?? /^(?:-\w|--[\w-]+)$/.exec(args[index - 1] ?? '')
  const what = flag === null ? `Argument ${index + 1}` : `The value of ${flag[0]}`
  return `${what} begins with ', which cmd does not read as a quote. Use double quotes, e.g. -H "Accept: text/html".`
}
