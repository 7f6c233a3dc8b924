import { computed, ref, watch, type Ref } from 'vue'
import type { ScenarioForm } from './scenario-form.ts'
import { authForm, type AuthForm } from '../connection/auth-form.ts'

/**
 * Decides whose authentication is edited. While the task has none, a new one belongs to the selected scenario: the other
 * scenarios may lack the login that its token comes from.
 */
export function useAuthScope(
  task: { auth: AuthForm },
  scenario: () => ScenarioForm | undefined,
): { scope: Ref<'own' | 'shared'>; auth: Readonly<Ref<AuthForm>> } {
  const prefersShared = ref(false)
  /** Shown for a scenario without authentication. It becomes the scenario's own when a type is chosen. */
  const blank = ref(authForm(undefined))
  /** What was entered before the user switched to the shared setting. */
  const setAside = new WeakMap<ScenarioForm, AuthForm>()
  const scope = computed<'own' | 'shared'>({
    get: () => {
      const selected = scenario()
      if (selected === undefined) return 'shared'
      return selected.auth !== null || (task.auth.type === 'none' && !prefersShared.value) ? 'own' : 'shared'
    },
    set: (chosen) => {
      const selected = scenario()!
      prefersShared.value = chosen === 'shared'
      if (selected.auth !== null) setAside.set(selected, selected.auth)
      // The task's secrets are masked on screens, so they cannot be copied.
      selected.auth = chosen === 'shared' ? null : (setAside.get(selected) ?? authForm(undefined))
    },
  })
  watch(
    () => blank.value.type,
    (type) => {
      if (type === 'none') return
      scenario()!.auth = blank.value
      blank.value = authForm(undefined)
    },
  )
  return { scope, auth: computed(() => (scope.value === 'shared' ? task.auth : (scenario()?.auth ?? blank.value))) }
}
