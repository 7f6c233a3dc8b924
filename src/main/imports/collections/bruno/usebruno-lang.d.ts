/** The part of the package that is used here; it has no types of its own. Each parser throws for a syntax error. */
declare module '@usebruno/lang' {
  const lang: {
    bruToJsonV2(text: string): unknown
    collectionBruToJson(text: string): unknown
    bruToEnvJsonV2(text: string): unknown
    dotenvToJson(text: string): Record<string, string>
  }
  export default lang
}
