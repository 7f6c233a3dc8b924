import { defineStore } from 'pinia'
import { shallowRef } from 'vue'
import { useEnvironments } from './environments.ts'
import { useNotices } from './notices.ts'
import type { Pasted } from './tasks.ts'

const MAX_ENVIRONMENTS = 5

/** Brings a collection and its exported environments together. An environment serves one collection, and no later one. */
export const usePostmanFiles = defineStore('postman-files', () => {
  /** The environments that were opened while no collection was shown. The next file takes them. */
  const waiting = shallowRef<string[]>([])
  /** The import whose task the editor shows. */
  const shown = shallowRef<Pasted | null>(null)

  /** Adds environments to the user's own. Returns them before the earlier ones, because the first take precedence. */
  function add(opened: readonly string[], earlier: readonly string[] = []): string[] {
    void importEnvironments(opened.filter((one) => !earlier.includes(one)))
    return [...new Set([...opened, ...earlier])].slice(0, MAX_ENVIRONMENTS)
  }

  return { waiting, shown, add }
})

export function namesOfEnvironments({ environments = [] }: Pasted): string[] {
  const names = environments.map((text) => (JSON.parse(text) as { name?: unknown }).name)
  return [...new Set(names.filter((name) => typeof name === 'string'))]
}

/** Globals belong to no environment. */
async function importEnvironments(texts: readonly string[]): Promise<void> {
  for (const text of texts.filter((one) => !/"_postman_variable_scope"\s*:\s*"globals"/.test(one)))
    await useEnvironments().importPostman(text).catch(useNotices().showError)
}
