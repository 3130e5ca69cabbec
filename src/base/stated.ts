// Reads JSON objects as most serializers write them: an absent field stands there as `null`.
//
// Such objects come from players, from gateways in other languages, and from programs.

/** Returns the fields that aren't `null`. If `null` is a field's own value, ask the object itself. */
export function stated(fields: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null));
}
