-- The workload write_only with a commit that a follower forwards without tracing it. The engine's work is the same.
require("oltp_write_only")

function commit()
   con:query("COMMIT AND NO CHAIN")
end
