/** The virtual folder for the file URLs of a script. It is the same on every machine. */
const FOLDER = 'file:///script/'

/** The value of `import.meta.url` in a module: a file, or an address on the web. */
export function urlOfFile(file: string): string {
  return new URL(/^https:/.test(file) ? file : file.split('/').map(encodeURIComponent).join('/'), FOLDER).href
}

/** Returns the path of a file with such an address; null for others. */
export function fileOfUrl(url: string): string | null {
  return url.startsWith(FOLDER) ? decodeURIComponent(url.slice(FOLDER.length)) : null
}
