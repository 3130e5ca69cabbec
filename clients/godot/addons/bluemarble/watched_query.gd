extends RefCounted
## One query with its arguments, which the gateway watches once for all of its listeners.
##
## `watches.gd` keeps them, and `catch_ups.gd` holds them back.

var listeners: Array[BlueMarbleWatch] = []
## The client's number for it, which the protocol calls `as`.
var label := 0
## The gateway's latest number for it.
var number := 0
var call_name := ""
## The arguments as JSON text.
var args := ""
## The gateway's name for the result that is here, or null.
var state: Variant = null
## The result of that name. Changes apply to it.
var result: BlueMarbleOutcome
## Listeners have heard this last: the result, or why the query can't be watched.
var shown: BlueMarbleOutcome
## Counts the players whose results were dropped. A delivery from before that is dropped too.
var forgotten := 0
var is_under_way := false
## The gateway has refused the watch itself, so it sends nothing.
var is_refused := false
## The game has waited for it to include a command.
var has_caught_up := false
## A new gateway may start with an older result, so listeners get none until it has caught up.
var is_held := false
var held_at_ms := 0.0
var ask_at_ms := INF
