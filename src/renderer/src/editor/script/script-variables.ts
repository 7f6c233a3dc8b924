/** These patterns match `__ENV.HOST`, `__ENV['HOST']` and `const { HOST, USER: user = 'ada' } = __ENV`. */
const MEMBER = /\b__ENV\s*(?:\?\.|\.)\s*([A-Za-z_$][\w$]*)|\b__ENV\s*(?:\?\.)?\[\s*(['"`])([^'"`\n]+)\2\s*\]/g
const PATTERN = /\{([^{}]*)\}\s*=\s*__ENV\b/g

/** Returns the names of the `__ENV` variables that a script and its modules use, in order of appearance. */
export function scriptVariables(modules: Record<string, string>): string[] {
  const names = Object.values(modules).flatMap((text) => {
    const found = [
      ...[...text.matchAll(MEMBER)].map((match) => ({ at: match.index, name: match[1] ?? match[3] ?? '' })),
      ...[...text.matchAll(PATTERN)].flatMap((match) =>
        patternNames(match[1] ?? '').map((name) => ({ at: match.index, name })),
      ),
    ]
    return found.sort((a, b) => a.at - b.at).map(({ name }) => name)
  })
  return [...new Set(names)]
}

function patternNames(pattern: string): string[] {
  return pattern.split(',').flatMap((part) => /^\s*([A-Za-z_$][\w$]*)/.exec(part)?.[1] ?? [])
}
