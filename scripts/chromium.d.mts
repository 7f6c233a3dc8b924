/** The path of the browser for screenshots and benchmarks. Throws if there is none. */
export function chromiumPath(): string
