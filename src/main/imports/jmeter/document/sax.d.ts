/** The part of the package `sax` that is used here; it has no types of its own. */
declare module 'sax' {
  interface Parser {
    line: number
    error: Error | null
    onopentag: (tag: { name: string; attributes: Record<string, string> }) => void
    onclosetag: () => void
    ontext: (text: string) => void
    oncdata: (text: string) => void
    onerror: (error: Error) => void
    write(text: string): this
    close(): this
  }
  const sax: { parser(strict: boolean): Parser }
  export default sax
}
