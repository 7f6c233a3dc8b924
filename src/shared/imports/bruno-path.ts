/** Replaces `/:name` in the path of a URL, and `:name` in a segment of OData such as `/Books(:id)`, if it has a value. */
export function withPathParams(url: string, valueOf: (name: string) => unknown): string {
  const replaced = (written: string, name: string): string => {
    const value = valueOf(name)
    return typeof value === 'string' && value.trim() !== '' ? value : written
  }
  const segment = (text: string): string =>
    /^[\w.-]+\([^)]*\)$/.test(text) ? text.replace(/:([a-z_]\w*)/gi, replaced) : text.replace(/^:(.+)/, replaced)
  return url.replace(/^[^?#]*/, (path) => path.split('/').map(segment).join('/'))
}
