# An operator's request. Publish on /team/task_requests until a TaskResponse with the same request_id comes:
# repeating a request_id never makes a second task.

uint8 SUBMIT=0                # make a task of spec
uint8 CANCEL=1                # cancel task_id
uint8 AMEND=2                 # replace the spec of task_id; its robots stop, and it is awarded again
uint8 TAKE_BACK=3             # robots that have task_id stop, and others do it
uint8 CLOSE_LANE=4            # close the lane between lane_from and lane_to
uint8 OPEN_LANE=5             # open that lane again
uint8 LEAVE=6                 # robot finishes its task, returns the others and leaves the team
uint8 PAUSE=7                 # robots finish their current tasks and start no new ones
uint8 HOLD=8                  # robots stop their current tasks and stand still
uint8 RESUME=9                # end a PAUSE or HOLD
uint8 SEND_HOME=10            # robot finishes its task, goes home and takes no work
uint8 CALL_BACK=11            # after SEND_HOME: robot works again
uint8 PIN=12                  # robot, or all robots of the squad of that name, stay in their squad; see squad
uint8 UNPIN=13                # the team may move them between squads again
uint8 CONFIRM=14              # continue the mission task_id, which waits for a confirmation
uint8 INTERRUPT=15            # robots that have task_id stop, and it waits for RESUME_TASK
uint8 RESUME_TASK=16          # after INTERRUPT: award task_id again; a mission continues from its step
uint8 SET_SCHEDULE=17         # spec recurs; task_id names the schedule. See docs/reference/missions.md
uint8 REMOVE_SCHEDULE=18      # the schedule that task_id names makes no more tasks
uint8 CHECK=19                # check spec as a SUBMIT with the request id task_id would, and change nothing
uint8 ROLLOUT=20              # start or steer the roll-out of the ladder task_id. See docs/reference/rollouts.md
uint8 LEARNING=21             # freeze, thaw or reset what the team has learned, as task_id says
uint8 CLEAR_FLOOR=22          # robot has been taken off the floor: others may walk where it was
uint8 SET_TIME=23             # correct team time to task_id, in seconds since 1970
uint8 PAUSE_ROBOT=24          # robot stands where it is, keeps its tasks and gets no more
uint8 RESUME_ROBOT=25         # after PAUSE_ROBOT: robot goes on
uint8 EVACUATE=26             # robots leave their work and go to the marked places; needs no signature
uint8 END_EVACUATION=27       # robots work again
uint8 ACKNOWLEDGE=28          # an operator has seen the alert of robot whose code is task_id
uint8 NOTE_DELIVERY=29        # for the API's servers: task_id is a webhook's progress, as JSON
uint8 ANSWER_HELP=30          # answer the request for help of robot. See docs/reference/operations.md
uint8 APPLY_SITE=31           # switch to the world file that task_id describes, as JSON. See docs/reference/sites.md
uint8 TAGGED=32               # task_id is any request as JSON, with its tag under "type"

string request_id             # unique per request, chosen by the requester (e.g. a UUID)
uint8 operation               # one of the constants
TaskSpec spec                 # with SUBMIT and AMEND
string task_id                # with CANCEL, AMEND and TAKE_BACK
string lane_from              # with CLOSE_LANE and OPEN_LANE: a place of the roadmap
string lane_to                # with CLOSE_LANE and OPEN_LANE: its neighbour
string robot                  # with the operations that name it
string squad                  # with PIN: the squad that robot moves to; empty: its present squad
