const RELEASE_TAGS = ['release', 'version', 'git']

/** The release of the target that some tags name, or null. */
export function releaseIn(tags: Readonly<Record<string, string>> = {}): string | null {
  return RELEASE_TAGS.map((name) => tags[name]).find((value) => value !== undefined) ?? null
}
