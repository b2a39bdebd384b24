# Runs one transaction with Active Record for each id on the standard input. DriverClient describes the protocol.
require "active_record"

class Visit < ActiveRecord::Base; end

Visit.establish_connection(ARGV[0].sub("mysql:", "mysql2:"))
$stdout.sync = true
$stdin.each_line do |id|
  Visit.connection_pool.with_connection do
    Visit.transaction(isolation: id.to_i.even? ? :read_committed : nil) do
      Visit.maximum(:id)
      Visit.create!(id: id.to_i)
    end
  end
  puts "ok"
rescue ActiveRecord::ActiveRecordError => error
  puts error.message.dump
end
