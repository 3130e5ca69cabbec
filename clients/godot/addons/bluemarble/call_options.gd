class_name BlueMarbleCallOptions
extends RefCounted
## What a call may say besides its arguments.

## The region that answers a regional call. By default it's the one where the player is.
var region := ""
## How safe a regional or tunable command must be.
var ack := BlueMarbleCall.Ack.DECLARED
## The answer to a regional query is at most this old: 0 to 60,000. -1 sets no bound.
var ms_old := -1
## The answer to a regional query includes this earlier outcome of the same region.
var after: BlueMarbleOutcome = null
## Lets you stop the wait.
var cancel: BlueMarbleCancel = null
