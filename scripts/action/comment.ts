import { readFileSync } from 'node:fs'

/**
 * A step of action.yml: shows the summary of a run as a comment on the pull request. Further runs change this comment. A
 * comment that cannot be written is only a warning, because pull requests of forks have no permission for it.
 */

const {
  GITHUB_API_URL = 'https://api.github.com',
  GITHUB_REPOSITORY,
  GITHUB_TOKEN,
  NAME,
  NUMBER,
  SUMMARY,
} = process.env
/** GitHub accepts 65,536 characters. */
const MAX_CHARACTERS = 60_000
const PER_PAGE = 100

interface Comment {
  id: number
  body?: string
}

async function request<T>(method: string, path: string, body?: object): Promise<T> {
  const response = await fetch(`${GITHUB_API_URL}/repos/${GITHUB_REPOSITORY}/${path}`, {
    method,
    headers: { accept: 'application/vnd.github+json', authorization: `Bearer ${GITHUB_TOKEN}` },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  })
  if (!response.ok) throw new Error(`${response.status} ${response.statusText}`)
  return (await response.json()) as T
}

async function findComment(mark: string): Promise<Comment | undefined> {
  for (let page = 1; ; page++) {
    const comments = await request<Comment[]>('GET', `issues/${NUMBER}/comments?per_page=${PER_PAGE}&page=${page}`)
    const found = comments.find(({ body }) => body?.startsWith(mark))
    if (found !== undefined || comments.length < PER_PAGE) return found
  }
}

try {
  const mark = `<!-- stampede: ${NAME?.replace(/[^\p{L}\p{M}\w. ]+/gu, '-')} -->`
  const body = `${mark}\n${readFileSync(SUMMARY!, 'utf8').slice(0, MAX_CHARACTERS)}`
  const known = await findComment(mark)
  if (known === undefined) await request('POST', `issues/${NUMBER}/comments`, { body })
  else await request('PATCH', `issues/comments/${known.id}`, { body })
} catch (error) {
  const reason = (error as Error).message.replace(/\s+/g, ' ')
  process.stdout.write(`::warning::The comment on the pull request could not be written: ${reason}\n`)
}
