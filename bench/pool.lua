-- A sysbench workload that models an application with a connection pool on one node. Odd threads insert rows, and even
-- threads read single rows with the given --consistency. Each thread prints its reads or writes per second. To measure
-- the cost of READ_CONSISTENCY, compare its values in one run:
--
--   for c in session node; do sysbench bench/pool.lua --mysql-port=3308 --mysql-user=root --mysql-password=... \
--     --mysql-db=test --threads=4 --time=5 --consistency=$c run; done

sysbench.cmdline.options = {
   consistency = {"Read consistency: eventual, session, node or strong", "node"},
   pause = {"Pause of a writer after each row, in milliseconds", 5}
}

local ffi = require("ffi")
ffi.cdef("int usleep(unsigned int microseconds);")

local connection, count

function prepare()
   local c = sysbench.sql.driver():connect()
   c:query("CREATE TABLE IF NOT EXISTS pool (id BIGINT AUTO_INCREMENT PRIMARY KEY, v INT)")
   c:query("INSERT INTO pool (v) VALUES (1), (2), (3)")
end

function thread_init()
   connection = sysbench.sql.driver():connect()
   connection:query("SET @@shareddb_consistency = '" .. sysbench.opt.consistency .. "'")
   count = 0
end

function event()
   if sysbench.tid % 2 == 1 then
      connection:query("INSERT INTO pool (v) VALUES (1)")
      ffi.C.usleep(sysbench.opt.pause * 1000)
      count = count + 1
   else
      connection:query("SELECT v FROM pool WHERE id = " .. sysbench.rand.uniform(1, 3))
      count = count + 1
   end
end

function thread_done()
   print(string.format("%s %s: %.0f/s", sysbench.opt.consistency, sysbench.tid % 2 == 1 and "writes" or "reads",
      count / sysbench.opt.time))
end
