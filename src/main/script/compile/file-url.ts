/** The virtual folder for the file URLs of a script. It is the same on every machine. */
const FOLDER = 'file:///script/'

/** Returns `import.meta.url` for a module, which is either a local file or a URL on the web. */
export function urlOfFile(file: string): string {
  return new URL(/^https:/.test(file) ? file : file.split('/').map(encodeURIComponent).join('/'), FOLDER).href
}

/** Converts a URL in the virtual folder back to a file path. Returns null for other URLs. */
export function fileOfUrl(url: string): string | null {
  return url.startsWith(FOLDER) ? decodeURIComponent(url.slice(FOLDER.length)) : null
}
