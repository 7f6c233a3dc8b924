<script setup lang="ts">
import type { Draft } from './draft/draft.ts'
import AuthTab from './connection/AuthTab.vue'
import ScopeChoice from './connection/ScopeChoice.vue'
import { useAuthScope } from './scenarios/use-auth-scope.ts'

/** The authentication of the task, or of the selected scenario. */
const props = defineProps<{ draft: Draft }>()
const { scope, auth } = useAuthScope(props.draft.form, () => props.draft.scenario)
</script>

<template>
  <ScopeChoice v-if="draft.scenario" v-model="scope" :name="draft.scenario.name" />
  <AuthTab :key="`${scope} ${draft.place}`" :auth="auth" />
</template>
