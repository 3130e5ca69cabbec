// Ends the rows with bags that a rule puts on a map after it has closed, so that their heirs get the goods.
//
// `logged-feature.ts` calls it at the end of each entry. Such a row would otherwise stay until a map takes its plot.
import type { EntryContext } from '../../world/core/feature.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { Row } from '../core/rows.ts';
import type { WithPlots } from '../maps/world-maps.ts';

export function endLateRows({ plots, tables, undoLog }: FeatureState & WithPlots, context: EntryContext): void {
  if (plots === undefined) return;
  const { register, copies } = plots;
  copies.link = zoneHooksOf(context)?.link;
  for (const { table: name, row } of undoLog.changed(true)) {
    if (row === undefined || !tables.some((table) => table.name === name && table.plan.bags !== undefined)) continue;
    for (const plot of register.placed.plotsOf(name, row as Row))
      if (plot >= 0 && copies.serves(plot)) register.clearIfClosed(plot, context.nowMs);
  }
}
