<script setup lang="ts">
import { shallowRef } from 'vue'
import { MOST } from '../../../shared/contract/default-settings.ts'
import AppButton from '../components/AppButton.vue'
import CommandButton from '../components/CommandButton.vue'
import DialogBox from '../components/DialogBox.vue'
import { useText } from '../locales/use-text.ts'
import { useSettings } from '../stores/settings.ts'
import TextSetting from './TextSetting.vue'

/** The password of Redis or the secret of the cluster. A stored one cannot be read back, so replacing it asks first. */
const props = defineProps<{
  name: 'password' | 'secret'
  isSet: boolean
  note: string
  placeholder: string
  testid: string
}>()
const [store, { t }] = [useSettings(), useText()]
const question = shallowRef<{ isRemoval: boolean; answer: (isSure: boolean) => void } | null>(null)

async function save(value: string | null): Promise<void> {
  if (props.isSet) {
    const isSure = await new Promise((answer) => (question.value = { isRemoval: value === null, answer }))
    question.value = null
    if (!isSure) return
  }
  await store.keepSecret({ [props.name]: value })
}
/** An empty field keeps the stored one. */
async function saveTyped(typed: string): Promise<void> {
  const text = props.name === 'secret' ? typed.trim() : typed
  if (text !== '') await save(text)
}
</script>

<template>
  <TextSetting
    v-slot="{ attempt }"
    :label="t(`cluster.${name}`)"
    :note="note"
    value=""
    :save="saveTyped"
    :placeholder="isSet ? '••••••••' : placeholder"
    :maxlength="MOST.password"
    :testid="testid"
  >
    <slot :attempt="attempt" />
    <CommandButton
      v-if="isSet"
      small
      :subject="t(`cluster.${name}`)"
      :label="t('cluster.forget')"
      @click="attempt(() => save(null))"
    />
    <DialogBox
      v-if="question"
      open
      :title="t(`cluster.${name}${question.isRemoval ? 'Remove' : 'Replace'}`)"
      :width="440"
      @update:open="question.answer(false)"
    >
      <p>{{ t('cluster.storedIsLost') }}</p>
      <div class="answers">
        <AppButton @click="question.answer(false)">{{ t('environments.keep') }}</AppButton>
        <AppButton kind="stop" @click="question.answer(true)">
          {{ t(question.isRemoval ? 'cluster.forget' : 'cluster.replace') }}
        </AppButton>
      </div>
    </DialogBox>
  </TextSetting>
</template>

<style scoped>
.answers {
  display: flex;
  justify-content: end;
  gap: 8px;
}
</style>
