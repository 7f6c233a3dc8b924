<script setup lang="ts">
import { ref, shallowRef, useId } from 'vue'
import { asAppError, type AppError } from '../../../shared/errors.ts'
import AppButton from '../components/AppButton.vue'
import { useText } from '../locales/use-text.ts'

/** Takes a join code. It is a secret, so it is never shown, and is forgotten as soon as it has been sent. */
const props = defineProps<{ label: string; join: (code: string) => Promise<void> }>()
const { t, messageText } = useText()
const id = useId()
const code = ref('')
const joining = ref(false)
const problem = shallowRef<AppError | null>(null)

async function submit(): Promise<void> {
  if (joining.value) return
  const text = code.value
  code.value = ''
  problem.value = null
  joining.value = true
  await props.join(text).catch((error: unknown) => (problem.value = asAppError(error)))
  joining.value = false
}
</script>

<template>
  <div class="code">
    <label :for="id">{{ label }}</label>
    <div class="row">
      <input
        :id="id"
        v-model="code"
        class="text-box mono"
        type="password"
        placeholder="stampede1…"
        autocomplete="off"
        :aria-invalid="problem !== null"
        :aria-describedby="problem ? `${id}-problem` : undefined"
        data-testid="join-code"
        @keydown.enter.prevent="submit"
      />
      <AppButton kind="go" :disabled="joining" data-testid="join-cluster" @click="submit">
        {{ t(joining ? 'join.joining' : 'join.join') }}
      </AppButton>
    </div>
    <p v-if="problem" :id="`${id}-problem`" class="bad" role="alert">{{ messageText(problem) }}</p>
  </div>
</template>

<style scoped>
.code {
  display: flex;
  flex-direction: column;
  gap: 6px;
}
.row {
  display: flex;
  gap: 8px;
}
input {
  flex: 1;
  height: 32px;
}
p {
  font-size: 12px;
  line-height: 16px;
}
</style>
