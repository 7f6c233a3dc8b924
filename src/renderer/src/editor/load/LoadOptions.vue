<script setup lang="ts">
import { computed } from 'vue'
import { useText } from '../../locales/use-text.ts'
import FieldGrid from '../fields/FieldGrid.vue'
import MoreFields from '../fields/MoreFields.vue'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import type { LoadForm } from './load-form.ts'

/** The settings of a load that most tasks leave alone. */
const props = defineProps<{ load: LoadForm }>()
const { t } = useText()
const arrivals = computed(() =>
  (['uniform', 'poisson'] as const).map((value) => ({ value, label: t(`loadOptions.${value}`) })),
)
/** Whether the load can end after a number of iterations. Stages and a changing rate need a duration. */
const canCount = computed(() =>
  props.load.model === 'closed' ? props.load.userShape !== 'custom' : props.load.shape === 'constant',
)
/** The other shapes have the limit among their main fields. */
const hasStageList = computed(() => props.load.shape === 'steps' || props.load.shape === 'custom')
const inUse = computed(() => {
  const { warmup, userPool, connections, requests, iterationsPerUser, maxInFlight } = props.load
  const texts = [
    warmup,
    userPool,
    connections,
    requests ?? '',
    iterationsPerUser,
    hasStageList.value ? maxInFlight : '',
  ]
  return props.load.arrivals !== 'uniform' || texts.some((text) => text !== '')
})
</script>

<template>
  <MoreFields :title="t('loadOptions.title')" :in-use="inUse">
    <FieldGrid>
      <TextField
        v-model="load.warmup"
        path="load.warmup"
        :label="t('loadOptions.warmup')"
        :placeholder="t('loadOptions.none')"
      />
      <TextField
        v-if="canCount"
        :model-value="load.requests ?? ''"
        path="load.requests"
        :label="t('loadOptions.count')"
        :placeholder="t('loadOptions.byDuration')"
        @update:model-value="load.requests = $event"
      />
      <TextField
        v-if="canCount && load.model === 'closed'"
        v-model="load.iterationsPerUser"
        path="load.iterationsPerUser"
        :label="t('loadOptions.perUser')"
        :placeholder="t('loadOptions.byDuration')"
      />
      <template v-if="load.model === 'open'">
        <TextField
          v-model="load.userPool"
          path="load.userPool"
          :label="t('loadOptions.pool')"
          :placeholder="t('loadOptions.noPool')"
        />
        <TextField
          v-model="load.connections"
          path="load.connections"
          :label="t('loadOptions.connections')"
          :placeholder="t('editor.auto')"
        />
        <SelectField v-model="load.arrivals" :options="arrivals" :label="t('loadOptions.arrivals')" />
        <TextField
          v-if="hasStageList"
          v-model="load.maxInFlight"
          path="load.maxInFlight"
          :label="t('editor.maxInFlight')"
          :placeholder="t('editor.auto')"
        />
      </template>
    </FieldGrid>
  </MoreFields>
</template>
