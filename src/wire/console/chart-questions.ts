// Describes the console's question for a chart. `host/console/chart-desk.ts` answers it.
import type { Chart, ChartName } from '../staff/charts.ts';

export interface ChartQuestions {
  readonly chart: {
    readonly asks: {
      readonly chart: ChartName;
      readonly days?: number | undefined;
      readonly earnersDay?: number | null | undefined;
      readonly rule?: string | null | undefined;
    };
    /** `closable` has the suspicious rules that are calls. Nobody can close an event or a timer. */
    readonly answer: { readonly kind: 'chart'; readonly chart: Chart; readonly closable: readonly string[] };
  };
}
