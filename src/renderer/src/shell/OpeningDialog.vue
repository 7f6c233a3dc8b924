<script setup lang="ts">
import { computed } from 'vue'
import { bytes } from '../../../shared/format.ts'
import AppButton from '../components/AppButton.vue'
import DialogBox from '../components/DialogBox.vue'
import { useText } from '../locales/use-text.ts'
import { useOpening } from '../stores/opening.ts'

/** Shows how far a large file has been read and converted. Closing the dialog cancels it. */
const opening = useOpening()
const { t } = useText()
const current = computed(() => opening.shown[0])
/** The progress is capped at 1, because a file in another encoding is read twice. */
const share = computed(() => {
  const { read = null, size = 0 } = current.value ?? {}
  return read === null || size === 0 ? null : Math.min(read / size, 1)
})
const state = computed(() =>
  share.value === null
    ? t('drop.converting')
    : t('drop.reading', { share: Math.floor(100 * share.value), size: bytes(current.value?.size ?? null) }),
)
</script>

<template>
  <DialogBox
    :open="current !== undefined"
    :title="t('drop.opening', { name: current?.name ?? '' })"
    :width="420"
    data-testid="opening"
    @update:open="current?.cancel()"
  >
    <progress :aria-label="state" :max="1" v-bind="share === null ? {} : { value: share }" />
    <div class="foot">
      <span class="dim">{{ state }}</span>
      <AppButton data-testid="cancel-opening" @click="current?.cancel()">{{ t('shell.cancel') }}</AppButton>
    </div>
  </DialogBox>
</template>

<style scoped>
progress {
  width: 100%;
  accent-color: var(--accent);
}
.foot {
  display: flex;
  align-items: center;
  justify-content: space-between;
}
</style>
