/**
 * Remembers the results of a function of one text. Users' code can bring a new text each time, so all are forgotten when
 * there are `most` of them.
 */
export function cached<T>(compute: (text: string) => T, most = 1000): (text: string) => T {
  const known = new Map<string, T>()
  return (text) => {
    let result = known.get(text)
    if (result === undefined) {
      if (known.size >= most) known.clear()
      known.set(text, (result = compute(text)))
    }
    return result
  }
}
